# Applications with every kind of connection, a firewall that admits few clients, and PHP.
name: apps
provider: existing
network: {subnet: 10.0.0.0/24}
nodes:
  lb1: {address: 10.0.0.11}
  web1: {address: 10.0.0.21}
  db[1:3]: {address: 10.0.0.31}
firewall: {clients: [192.0.2.0/24], operators: [10.0.0.5/32]}
load_balancers:
  edge:
    nodes: [lb1]
    frontends: {shop: {bind: 80, backend: shop}}
    backends: {shop: {nodes: [web1], port: 80}}
web:
  shop:
    nodes: [web1]
    root: /var/www/shop
    php: {extensions: [mysql], scripts: [index.php], settings: {memory_limit: 256M, expose_php: false}}
databases:
  main: {nodes: ["db[1:3]"], through: edge, schemas: [shop], accounts: {shop: {schemas: [shop]}}}
caches:
  sessions: {nodes: ["db[1:3]"], accounts: {shop: {}}}
  pages: {engine: memcached, nodes: [web1]}
shares:
  uploads: {nodes: ["db[1:3]"], mount: {path: /srv/uploads, nodes: [web1]}}
applications:
  shop:
    nodes: [web1]
    user: www-data
    databases: {main: shop}
    caches: {sessions: shop, pages: null}
    shares: [uploads]
    secrets: [session_key]
    restart: [shop-worker.service]
