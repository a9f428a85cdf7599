name: apps
provider: podman
nodes: {web1: {}, web2: {}, db1: {}, db2: {}, db3: {}}
web:
  shop: {nodes: [web1], php: {}}
  api: {nodes: [web1], port: 81, root: /var/www/api, upstream: "http://127.0.0.1:3000"}
  blog: {nodes: [web1], port: 82, root: /var/www/blog, php: {scripts: [app.php]}}
databases:
  main: {nodes: [db1, db2, db3], schemas: [shop], accounts: {shop: {schemas: [shop]}}}
caches:
  sessions: {nodes: [db1, db2, db3], accounts: {shop: {}}}
shares:
  uploads: {nodes: [db1, db2, db3], mount: {path: /srv/uploads, nodes: [web1]}}
applications:
  shop:
    nodes: [web1, web2]
    databases: {main: shopp, main-read: shop}
    caches: {sessions: null, session: shop}
    shares: [uploads, upload]
    restart: [nginx.service]
