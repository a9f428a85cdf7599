---
# Text shown before a login, on the console and over SSH.
hardening_banner: |-
  This is a private system with restricted access: only authorized use is allowed.
  What is done here is logged and monitored.

# The administrator's account. Ansible also logs in with it. Other accounts cannot read its home directory.
hardening_admin_user: admin

# Time window for security updates.
#   start: The time of day, in the node's time zone.
#   minutes: The length of the window. When the window ends, the node finishes the current package and stops updating.
#   reboot: Whether the node reboots if an update requires it.
hardening_updates:
  enabled: true
  start: "02:00"
  minutes: 60
  reboot: false

# The night in which the node installs updates, and the nodes that must be up before it does.
hardening_turn: {node: '', user: admin, window: "02:00", night: 0, nights: 1, groups: [], units: []}

# Kernel settings. An asterisk stands for all network interfaces. A file in /etc/sysctl.d overrides these settings if its name sorts
# after the name of this role's file. That is how `system.sysctl` in the topology overrides them. If a setting cannot be changed on a
# node, it is written to the file only as a comment.
hardening_sysctl:
  # Ignore redirects and source routes, which could divert packets to an attacker.
  net.ipv4.conf.*.accept_redirects: 0
  net.ipv4.conf.*.secure_redirects: 0
  net.ipv4.conf.*.accept_source_route: 0
  net.ipv6.conf.*.accept_redirects: 0
  net.ipv6.conf.*.accept_source_route: 0
  # A node is not a router: it sends no redirects, and relays nothing.
  net.ipv4.conf.*.send_redirects: 0
  net.ipv4.conf.*.bootp_relay: 0
  # Accept a packet only on the interface that leads to its sender (strict mode). If several interfaces have addresses, replies
  # might use another interface. On such a node, the role sets loose mode (2) instead.
  net.ipv4.conf.*.rp_filter: 1
  # Log packets from impossible addresses. The kernel rate-limits these messages.
  net.ipv4.conf.*.log_martians: 1
  # Use SYN cookies against floods of half-open connections. Ignore resets for connections in TIME-WAIT (RFC 1337).
  net.ipv4.tcp_syncookies: 1
  net.ipv4.tcp_rfc1337: 1
  # Do not amplify attacks on other hosts, and do not log invalid responses from broken routers.
  net.ipv4.icmp_echo_ignore_broadcasts: 1
  net.ipv4.icmp_ignore_bogus_error_responses: 1
  # Hide kernel addresses, which exploits need, and show the kernel's log to root only.
  kernel.kptr_restrict: 2
  kernel.dmesg_restrict: 1
  # A process can trace only its children, and unprivileged accounts cannot use perf.
  kernel.yama.ptrace_scope: 1
  kernel.perf_event_paranoid: 4 # Debian forbids it from 3 on, and Ubuntu from 4 on
  # Disable kernel features that many recent exploits used and that no service of the cluster needs.
  kernel.unprivileged_bpf_disabled: 1
  net.core.bpf_jit_harden: 2
  vm.unprivileged_userfaultfd: 0
  dev.tty.ldisc_autoload: 0
  kernel.kexec_load_disabled: 1
  # Permit only the SysRq keys for sync, remount read-only and reboot (16 + 32 + 128). They help to recover a node that hangs.
  kernel.sysrq: 176
  # Write no core dumps of privileged programs. Give every other core dump its own file name.
  fs.suid_dumpable: 0
  kernel.core_uses_pid: 1
  kernel.randomize_va_space: 2
  # Do not follow links or write to files that another account has placed in /tmp. Debian sets these, too.
  fs.protected_symlinks: 1
  fs.protected_hardlinks: 1
  fs.protected_regular: 2

# Kernel modules to block. The kernel does not load them even if a new device or a new socket needs them.
hardening_modules:
  # Protocols that no service of the cluster uses. Any account could exploit vulnerabilities in them.
  - dccp
  - sctp
  - rds
  - tipc
  - atm
  - can
  - ax25
  - netrom
  - rose
  - appletalk
  - x25
  - n_hdlc
  # File systems for removable media. Their drivers would parse untrusted content in the kernel.
  - cramfs
  - freevxfs
  - hfs
  - hfsplus
  - jffs2
  - udf
  # Device drivers that would let someone with physical access copy data or read memory.
  - usb-storage
  - uas
  - firewire-core
  - firewire-ohci
  - firewire-sbp2

# Seconds after which an idle shell exits. 0 disables this timeout.
hardening_idle_seconds: 1800
