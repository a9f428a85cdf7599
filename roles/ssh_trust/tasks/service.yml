---
- name: Reload the SSH server
  cluster.core.service_config:
    service: ssh
    config:
      - /etc/ssh/sshd_config
      - /etc/ssh/sshd_config.d
      - "{{ __ssh_trust_host_certificate }}"
    check: /usr/sbin/sshd -t
    # Reload one node first, then all others in parallel. That is safe, because a configuration that works on one node works on all.
    canary: true
    enabled: "{{ __ssh_trust_socket == 'no' }}" # with socket activation, ssh.socket starts the server instead
    # The server must present its host certificate on its port.
    healthy: >-
      at=$(ss -Hltnp | awk -v pid="pid=$(systemctl show -P MainPID ssh)," 'index($0, pid) {print $4; exit}');
      host=${at%:*}; case $host in '*'|0.0.0.0|'[::]') host=127.0.0.1;; esac;
      ssh-keyscan -c -T 2 -t ed25519 -p "${at##*:}" "$host" 2>/dev/null | grep -q cert-v01
  vars:
    __ssh_trust_socket: "{{ (__ssh_trust_keys.stdout | from_json).socket }}"
  when: __ssh_trust_socket != 'each' # with 'each', every connection starts a new sshd, so there is nothing to reload
