# yaml-language-server: $schema=../../docs/reference/topology.schema.json
# A shop's wiki: MediaWiki with its pages in a database, its sessions in a cache, and its uploads on a share.
name: shop
provider: podman
network: {subnet: 10.89.49.0/24}

nodes:
  lb1: {}
  lb2: {}
  web1: {}
  web2: {}
  data1: {}
  data2: {}
  data3: {}
  ops1: {}

load_balancers:
  edge:
    nodes: [lb1, lb2]
    virtual_ips:
      - {address: 10.89.49.100} # port 80: the wiki; 3306 and 3307: its database; 6379: its cache
    frontends:
      shop: {bind: 80, backend: shop}
    backends:
      shop: {nodes: [web1, web2], port: 80}

web:
  shop:
    nodes: [web1, web2]
    root: /var/lib/mediawiki # the playbook installs it
    php:
      extensions: [gd, intl, mbstring, mysql, redis, xml]
      scripts: [index.php, api.php, rest.php, load.php, img_auth.php, thumb.php]
      settings: {upload_max_filesize: 20M, post_max_size: 21M}

databases:
  main:
    nodes: [data1, data2, data3]
    through: edge
    schemas: [shop]
    accounts:
      shop: {schemas: [shop], rights: owner}
    settings: {innodb_buffer_pool_size: 128M, max_connections: 100}

caches:
  sessions:
    nodes: [data1, data2, data3]
    through: edge
    memory: 128m
    accounts:
      shop: {keys: ["session:*"]}

shares:
  uploads:
    nodes: [data1, data2, data3]
    mount: {path: /srv/uploads, nodes: [web1, web2]}

applications:
  wiki: # its settings are in /etc/cluster/applications/wiki
    nodes: [web1, web2]
    user: www-data
    databases: {main: shop}
    caches: {sessions: shop}
    shares: [uploads]
    secrets: [secret_key, admin_password]
    restart: [mediawiki-jobrunner]

playbooks:
  mediawiki: {file: mediawiki/install.yml, after: keepalived, nodes: [web1, web2]} # it needs the virtual IP

backup:
  nodes: [ops1]

monitoring:
  nodes: [ops1]
