# Two web servers and an unrelated node. The web servers are redundant, so they must not install updates at the same time.
name: m-hardening
provider: podman
network: {subnet: 10.89.119.0/24}

nodes:
  web1: {}
  web2: {}
  ops1: {}

web:
  shop: {nodes: [web1, web2]}

system:
  sysctl: {net.ipv4.tcp_rfc1337: 0} # overrides the value that the role `hardening` sets

hardening:
  updates: {start: "23:30", span: 2h}
