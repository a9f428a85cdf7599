---
- name: Write the configuration and the files that it references
  cluster.core.managed_files:
    files: "{{ __nginx_helper_files + __nginx_config_files }}"
  vars:
    __nginx_config_files:
      - path: "{{ __nginx_status_users[0] }}" # nginx reads this file for each request, so a change needs no reload
        content: "stats:{{ __nginx_status_passwords[0] | cluster.core.ssha }}\n"
        group: "{{ lookup('cluster.core.platform', 'nginx_user') }}"
        mode: "0640"
        secret: true
      - path: "{{ __nginx_status_users[1] }}"
        content: "stats:{{ __nginx_status_passwords[-1] | cluster.core.ssha }}\n"
        group: "{{ lookup('cluster.core.platform', 'nginx_user') }}"
        mode: "0640"
        secret: true
        state: "{{ 'present' if __nginx_status_passwords | length > 1 else 'absent' }}"
      - path: /etc/nginx/nginx.conf
        content: "{{ __nginx_config | replace('@MARK@', __nginx_mark) }}"
        validate: "{{ __nginx_check }} %s"
      - path: /etc/systemd/system/nginx.service.d/50-restart.conf
        content: "{{ lookup('cluster.core.template', 'restart.conf.j2') }}"
      - path: "{{ __nginx_sandbox }}"
        content: "{{ lookup('cluster.core.template', 'sandbox.conf.j2') }}"
