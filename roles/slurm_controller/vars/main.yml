---
__slurm_controller_command: /usr/bin/python3 -IB /usr/local/lib/cluster/slurm
__slurm_controller_token_key: /etc/slurm/token.key
__slurm_controller_tls_files: [/etc/slurm/rest-tls.conf, /etc/systemd/system/cluster-slurm-rest.service]
__slurm_controller_mail_state: "{{ 'present' if slurm_controller_mail else 'absent' }}"
__slurm_controller_mail_password: >-
  {{ lookup('cluster.core.secret', slurm_controller_mail.password) | trim if slurm_controller_mail.password | default('') else '' }}

__slurm_controller_files:
  - path: /etc/slurm/slurmdbd.conf
    content: "{{ lookup('cluster.core.template', 'slurmdbd.conf.j2') }}"
    owner: slurm
    group: slurm
    mode: '0600'
    secret: true
  - path: "{{ __slurm_controller_token_key }}"
    content: "{{ lookup('cluster.core.slurm_token_key', *slurm_users) if slurm_controller_rest else '' }}"
    state: "{{ 'present' if slurm_controller_rest else 'absent' }}"
    owner: slurm
    group: slurm
    mode: '0600'
    secret: true
  - path: /etc/systemd/system/slurmdbd.service.d/50-cluster.conf
    content: "{{ lookup('cluster.core.template', 'slurmdbd.service.j2') }}"
  - path: /etc/systemd/system/slurmctld.service.d/50-cluster.conf
    content: "{{ lookup('cluster.core.template', 'slurmctld.service.j2') }}"
  - path: /etc/systemd/system/slurmrestd.service.d/50-cluster.conf
    content: "{{ lookup('cluster.core.template', 'slurmrestd.service.j2') }}"
    state: "{{ 'present' if slurm_controller_rest else 'absent' }}"
  - path: "{{ __slurm_controller_tls_files[0] }}"
    content: "{{ lookup('cluster.core.template', 'rest-tls.conf.j2') }}"
    state: "{{ 'present' if slurm_controller_rest else 'absent' }}"
  - path: "{{ __slurm_controller_tls_files[1] }}"
    content: "{{ lookup('cluster.core.template', 'rest-tls.service.j2') }}"
    state: "{{ 'present' if slurm_controller_rest else 'absent' }}"
  - path: /usr/local/lib/cluster/slurm-mail
    content: "#!/bin/sh\n# Written by cluster.\nexec {{ __slurm_controller_command }} mail \"$@\"\n"
    mode: '0755'
  - path: /etc/slurm/mail.json
    content: "{{ slurm_controller_mail | combine({'password': __slurm_controller_mail_password}) | to_json }}\n"
    state: "{{ __slurm_controller_mail_state }}"
    owner: slurm
    group: slurm
    mode: '0600'
    secret: true
  - path: /etc/systemd/system/cluster-slurm-mail.service
    content: "{{ lookup('cluster.core.template', 'mail.service.j2') }}"
    state: "{{ __slurm_controller_mail_state }}"
  - path: /etc/systemd/system/cluster-slurm-mail.timer
    content: |
      # Written by cluster.
      [Timer]
      OnActiveSec=1s
      OnUnitInactiveSec=30s
      AccuracySec=5s

      [Install]
      WantedBy=timers.target
    state: "{{ __slurm_controller_mail_state }}"

# It stays when the plugin is no longer used, because the path may then have the user's own script.
__slurm_controller_mail_guard:
  - path: /etc/slurm/job_submit.lua
    content: "{{ lookup('ansible.builtin.file', 'job_submit.lua', rstrip=false) }}"
