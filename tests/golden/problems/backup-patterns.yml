name: shop
network: {subnet: 192.0.2.0/24}
nodes:
  web1: {address: 192.0.2.21}
  bak1: {address: 192.0.2.31}
backup:
  nodes: [bak1]
  files:
    sites:
      nodes: [web1]
      paths: ["/home/*/public_html", "/srv/**/data", /var/cache/app]
      exclude: ["*.log", "**/tmp", ./logs, "*/cache", /home/guest]
    all: {nodes: [web1], paths: ["/*"]}
