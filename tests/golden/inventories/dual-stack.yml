# IPv4 and IPv6 for clients, a virtual IP beside the clients' network, and one that the API of a cloud moves.
name: shop
network: {subnet: 10.0.0.0/24, ipv6_subnet: 2001:db8::/64}
networks: {service: {subnet: 192.0.2.0/24}}
firewall: {operators: [10.0.0.0/24, 2001:db8:1::/48]}
nodes:
  lb[1:2]: {address: 10.0.0.11, ipv6_address: 2001:db8::11, addresses: {service: 192.0.2.11}}
  web[1:2]: {address: 10.0.0.21}
load_balancers:
  edge:
    nodes: ["lb[1:2]"]
    vrrp: {notify: /usr/local/sbin/move-address}
    virtual_ips:
      - {address: 192.0.2.100, prefer: lb1}
      - {address: 2001:db8::100, prefer: lb1}
      - {address: 10.0.0.100, prefer: lb1}
      - {address: 198.51.100.7, prefer: lb1, interface: eth0}
    frontends:
      shop: {bind: 443, backend: shop, tls: {}}
      inside: {bind: 8080, backend: shop, address: 10.0.0.100}
    backends: {shop: {nodes: ["web[1:2]"], port: 80}}
web: {shop: {nodes: ["web[1:2]"]}}
monitoring: {nodes: [lb1], receivers: none}
