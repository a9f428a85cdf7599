---
# In a container, the role skips auditd, because the kernel refuses auditd's requests (see audit_netlink_ok() in kernel/audit.c).
__audit_in_container: >-
  {{ ansible_facts['virtualization_role'] == 'guest'
     and ansible_facts['virtualization_type']
     in ['podman', 'docker', 'container', 'containerd', 'lxc', 'systemd-nspawn'] }}
__audit_tls: >-
  tls="on" tls.caCert="{{ audit_authority }}" tls.myCert="{{ audit_certificate }}/cert.pem"
  tls.myPrivKey="{{ audit_certificate }}/key.pem" tls.authMode="name"
