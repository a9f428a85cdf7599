---
__certificates_program: /usr/local/lib/cluster/renew
__certificates_command: /usr/bin/python3 -IB {{ __certificates_program }} /etc/cluster/renewal.json
__certificates_account: /etc/cluster/acme-account.key
__certificates_acme_authority: /etc/cluster/acme-authority.pem

__certificates_files:
  - {path: /etc/cluster/renewal.json, content: "{{ lookup('cluster.core.template', 'renewal.json.j2') }}"}
  - {path: /etc/cluster/needed-units, content: "{{ certificates_turn['units'] | join(' ') }}\n"}
  - path: "{{ __certificates_account }}"
    content: "{{ lookup('cluster.core.secret', certificates_acme['account']) if certificates_acme else '' }}"
    mode: "0600"
    secret: true
    state: "{{ 'present' if certificates_acme else 'absent' }}"
  - path: "{{ __certificates_acme_authority }}"
    content: >
      {{ lookup('ansible.builtin.file', certificates_acme['authority']) if certificates_acme.get('authority') else '' }}
    state: "{{ 'present' if certificates_acme.get('authority') else 'absent' }}"
  - {path: /etc/systemd/system/cluster-renew.service, content: "{{ lookup('cluster.core.template', 'renew.service.j2') }}"}
  - {path: /etc/systemd/system/cluster-renew-boot.service, content: "{{ lookup('cluster.core.template', 'boot.service.j2') }}"}
  - {path: /etc/systemd/system/cluster-renew.timer, content: "{{ lookup('cluster.core.template', 'renew.timer.j2') }}"}
