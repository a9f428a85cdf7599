---
- name: Break a cache by hand, then try invalid variables
  hosts: redis
  gather_facts: true
  become: true
  vars_files: [../shared/vars/drift.yml]
  vars:
    drift_unit: cluster-cache
    drift_files: [/etc/cluster/redis, /usr/local/lib/cluster/redis]
    step: python3 -IB /usr/local/lib/cluster/redis
    drift_works: "{{ step }} check_server && {{ step }} check_sentinel"
    first: "[ \"$(hostname)\" = {{ redis_servers[0]['name'] }} ]"
  tasks:
    - name: Change settings and accounts without a restart
      ansible.builtin.include_tasks: ../shared/tasks/settings.yml
      vars:
        redis_memory_megabytes: 65
        redis_persistence: snapshots
        redis_accounts: []
        drift_restarted: false
        # The role reloads the server here, which is allowed. To detect only a restart, compare only the PID.
        drift_show_service: systemctl show -p MainPID cluster-cache
        drift_works: "{{ step }} state | grep -q '\"limit_bytes\": 68157440'"

    - name: Apply the settings of the topology again
      ansible.builtin.include_role:
        name: "{{ drift_role }}"

    - name: Repair a stopped server with an invalid configuration
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_break: "{{ first }} && { echo nonsense >/etc/cluster/redis/server.conf; systemctl stop cluster-cache; }"

    - name: Refuse an unknown policy
      ansible.builtin.include_tasks: ../shared/tasks/refuse.yml
      vars:
        redis_eviction: newest
        drift_words: value of redis_eviction must be one of

    - name: Let a replica take over
      ansible.builtin.shell:
        cmd: if {{ first }}; then {{ step }} switch_over; fi
      changed_when: true # another server becomes the primary

    - name: Change nothing after a failover
      ansible.builtin.include_tasks: ../shared/tasks/no_changes.yml

    - name: Turn the metrics on, without a certificate for monitoring
      ansible.builtin.include_role:
        name: "{{ drift_role }}"
      vars:
        redis_metrics_seconds: 15

    - name: Read the metrics
      ansible.builtin.uri:
        url: https://{{ redis_address }}:9122/scrape?target=rediss://{{ redis_address }}:6379
        ca_path: /etc/cluster/certificates/ca.pem
        client_cert: /etc/cluster/certificates/redis/cert.pem
        client_key: /etc/cluster/certificates/redis/key.pem
        return_content: true
      register: metrics
      failed_when: "'redis_up 1' not in metrics.content"
