---
- name: Write certificates, CA keys and SSH settings, and reload the server
  cluster.core.login_files:
    sshd: "{{ {} if __ssh_trust_socket == 'each' else __ssh_trust_service }}"
    files:
      - path: "{{ __ssh_trust_host_certificate }}"
        content: >
          {{ lookup('cluster.core.ssh_certificate', __ssh_trust_node.host_public,
                    current=__ssh_trust_node.host_certificate, kind='host', principals=ssh_trust_principals,
                    key_id='host ' ~ inventory_hostname, days=ssh_trust_certificate_days) }}
        validate: ssh-keygen -Lf %s
      - path: "{{ __ssh_trust_node.user_key }}-cert.pub"
        content: >
          {{ lookup('cluster.core.ssh_certificate', __ssh_trust_node.user_public,
                    current=__ssh_trust_node.user_certificate, kind='user', principals=[ssh_trust_principal],
                    source_addresses=ssh_trust_source_addresses,
                    key_id=ssh_trust_key_id, days=ssh_trust_certificate_days) }}
        owner: "{{ ssh_trust_user }}"
        group: "{{ __ssh_trust_node.user_group }}"
        validate: ssh-keygen -Lf %s
      - path: "{{ __ssh_trust_user_authority }}"
        content: >
          {{ query('cluster.core.ssh_authority', 'user') | join('\n') }}
      # sshd refuses all logins if this file is missing, so it is written before the settings that refer to it.
      - path: "{{ __ssh_trust_revoked_keys }}"
        content: "{{ lookup('cluster.core.ssh_revoked', *ssh_trust_revoked) }}"
        encoding: base64
        validate: ssh-keygen -Qlf %s
      - {path: "/etc/ssh/auth_principals/{{ ssh_trust_user }}", content: "{{ ssh_trust_principal }}\n"}
      - path: /etc/ssh/ssh_known_hosts
        content: "{{ lookup('cluster.core.template', 'ssh_known_hosts.j2') }}"
      - path: /etc/ssh/ssh_config.d/10-cluster.conf
        content: "{{ lookup('cluster.core.template', 'ssh_config.j2') }}"
        validate: ssh -G -F %s localhost
      - {path: /etc/ssh/sshd_config, mode: "0600", state: kept} # only root can read which accounts have access
      - path: /etc/ssh/sshd_config.d/00-cluster.conf
        content: "{{ lookup('cluster.core.template', 'sshd_config.j2') }}"
        validate: /usr/sbin/sshd -t -f %s
  register: __ssh_trust_written
  vars:
    __ssh_trust_node: "{{ __ssh_trust_keys.stdout | from_json }}"
    __ssh_trust_server: "{{ __ssh_trust_in_use.stdout | from_json }}"
