name: shop
provider: podman
network: {subnet: 10.0.0.0/24}
nodes: {a: {}, b: {}, c: {}, d: {}, e: {}}
load_balancers:
  office: {nodes: [a, b], virtual_ips: [{address: 10.0.0.100}]}
  guests: {nodes: [d, e], virtual_ips: [{address: 10.0.0.101}]}
shares:
  one:
    nodes: [a, b, c]
    nfs: {through: office, networks: [192.0.2.0/24], kerberos: {principal: nfs/files@ONE.TEST, keytab: one}}
  two:
    nodes: [a, b, c]
    nfs: {through: office, networks: [192.0.2.0/24], kerberos: {principal: nfs/files@TWO.TEST, keytab: two}}
  guests:
    nodes: [c, d, e]
    nfs: {through: guests, networks: [198.51.100.0/24]}
