name: shop
provider: podman
network: {subnet: 10.89.1.0/24}
nodes:
  n[1:20]: {site: east}
databases:
  mail: {nodes: ["n[17:19]"]}
shares:
  uploads: {nodes: ["n[1:3]"], mount: {path: /srv/a, nodes: [n1]}}
  mail:
    second_site: {of: uploads, witness: n20, hook: missing.sh}
    nodes: ["n[3:5]"]
    mount: {path: /srv/b, nodes: [n1]}
  third: {second_site: {of: uploads}, nodes: ["n[6:8]"], mount: {path: /srv/c, nodes: [n1]}}
  mistyped: {second_site: {of: upload}, nodes: ["n[9:11]"], mount: {path: /srv/d, nodes: [n1]}}
