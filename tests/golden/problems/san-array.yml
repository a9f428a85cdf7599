name: shop
provider: podman
nodes:
  n[1:2]: {}
san:
  array: {iqn: "iqn.2001-05.com.example:a", portals: [192.0.2.1, 192.0.2.1], user: shop, password: chap, target_user: a}
  initiators: {n1: "iqn.2001-05.com.example:n", n2: "iqn.2001-05.com.example:n"}
  luns:
    one: {wwid: 3600a098038303053453f463045727a6b, mount: {node: n1, directory: /srv/files}}
    two: {wwid: 3600a098038303053453f463045727a6b, mount: {node: n2, directory: /usr/local}}
    three: {size: 1g}
