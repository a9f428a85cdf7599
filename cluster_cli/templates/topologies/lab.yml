# A lab of seven containers: two load balancers with a virtual IP, three web servers, and two time servers.
# `cluster up` creates them, `cluster status` shows their state, and `cluster down` removes them.
name: {name}
provider: podman # or docker
lab: {release: trixie} # Debian 13; bookworm is Debian 12

network:
  subnet: "{net}.0/24" # derived from the cluster's name; you can use any other free subnet

# Addresses are assigned in this order, so add new nodes at the end.
nodes:
  lb1: {}
  lb2: {}
  web1: {}
  web2: {}
  web3: {}
  ops1: {}
  ops2: {}

time:
  servers: [ops1, ops2]
  # upstream: [ntp.example.com] # without this, one time server synchronises with the other

load_balancers:
  edge:
    engine: haproxy # or nginx
    nodes: [lb1, lb2]
    virtual_ips:
      - {address: "{net}.100", prefer: lb1}
    frontends:
      shop: {bind: 80, backend: shop}
      secure: {bind: 443, backend: shop, tls: {}} # the cluster issues the certificate; `cluster certs` shows it
    backends:
      shop:
        nodes: [web1, web2, web3]
        port: 80
        balance: roundrobin # or leastconn, source
        check: {path: /healthz}

web:
  shop: {nodes: [web1, web2, web3], engine: nginx}
