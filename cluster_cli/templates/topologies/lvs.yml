# A lab in which two LVS directors share a virtual IP, and balance three web servers by direct routing.
# `cluster up` creates it, `cluster status` shows its state, and `cluster down` removes it.
name: {name}
provider: podman # or docker

network:
  subnet: "{net}.0/24" # derived from the cluster's name; you can use any other free subnet

# The directors get a kernel of their own. Without KVM, the firewall makes them run in QEMU's slow emulation.
# Addresses are assigned in this order, so add new nodes at the end.
nodes:
  lb1: {kernel: own, memory: 512m}
  lb2: {kernel: own, memory: 512m}
  web1: {weight: 2}
  web2: {}
  web3: {}

load_balancers:
  edge:
    engine: lvs
    nodes: [lb1, lb2]
    virtual_ips:
      - {address: "{net}.100", prefer: lb1} # with a second address that prefers lb2, both directors serve clients
    vrrp: {advert_interval: 200ms} # a lost director is replaced after about 0.7 s
    frontends:
      shop: {bind: 80, backend: shop}
    backends:
      shop:
        nodes: [web1, web2, web3]
        port: 80
        forwarding: direct # or nat, tunnel
        balance: roundrobin # or leastconn, source; `scheduler` names any of the kernel's schedulers
        check: {path: /healthz}

web:
  shop: {nodes: [web1, web2, web3]}
