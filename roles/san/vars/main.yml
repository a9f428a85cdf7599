---
__san_program: /usr/local/lib/cluster/san
__san_command: /usr/bin/python3 -IB {{ __san_program }}
__san_multipath_file: /etc/multipath/conf.d/cluster.conf
__san_unit: /etc/systemd/system/cluster-san.service

__san_record:
  node.startup: manual # cluster-san.service logs in, without delaying the boot
  node.session.initial_login_retry_max: 1000000 # a path that is down at boot is added when it returns
  # Give up on a silent portal after 4 s. multipathd then waits for its fast_io_fail_tmo, which is 5 s by default.
  node.conn[0].timeo.noop_out_interval: 1
  node.conn[0].timeo.noop_out_timeout: 3
  node.conn[0].timeo.login_timeout: 5
  node.session.auth.authmethod: CHAP
  node.session.auth.chap_algs: SHA256,MD5
  node.session.auth.username: "{{ san_chap.user }}"
  node.session.auth.password: "{{ lookup('cluster.core.secret', san_chap.secret) }}"
  node.session.auth.username_in: "{{ san_chap.target_user }}"
  node.session.auth.password_in: "{{ lookup('cluster.core.secret', san_chap.target_secret) if san_chap.target_user else '' }}"

__san_settings:
  initiator: "{{ san_initiator }}"
  iqn: "{{ san_iqn }}"
  portals: "{{ san_portals }}"
  port: "{{ san_port }}"
  luns: "{{ san_luns }}"
  record: "{{ __san_record | combine(san_iscsi_options) }}"

__san_files:
  - {path: /etc/cluster/san.json, content: "{{ __san_settings | to_nice_json }}", mode: '0600', secret: true}
  - {path: "{{ __san_multipath_file }}", content: "{{ lookup('cluster.core.template', 'multipath.conf.j2') }}"}
  - {path: "{{ __san_unit }}", content: "{{ lookup('cluster.core.template', 'cluster-san.service.j2') }}"}
  - {path: "{{ __san_program }}-mpathpersist", content: "{{ lookup('cluster.core.template', 'mpathpersist.sh.j2') }}", mode: '0755'}

__san_metrics_files: >-
  {{ lookup('cluster.core.template', 'reporter.conf.j2') | cluster.core.metrics_units('cluster-san-metrics', san_metrics_seconds)
     if san_metrics_seconds > 0 else [] }}
