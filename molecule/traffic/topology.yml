# The load balancers haproxy and nginx, each with all balancing algorithms and sticky sessions. The web servers nginx and
# Apache each serve a default page, custom pages, PHP scripts, and an application.
name: m-traffic
provider: podman
network: {subnet: 10.89.148.0/24}

nodes:
  lb1: {}
  lb2: {}
  web1: {weight: 2, address: 10.89.148.21}
  web2: {address: 10.89.148.22}

load_balancers:
  edge:
    engine: haproxy
    nodes: [lb1]
    frontends: &frontends
      turns: {bind: 80, backend: turns}
      busy: {bind: 81, backend: busy}
      hashed: {bind: 82, backend: hashed}
      cookie: {bind: 83, backend: cookie}
      address: {bind: 84, backend: address}
      connections: {bind: 85, mode: tcp, backend: connections}
      plain: {bind: 86, redirect: secure}
      secure: {bind: 443, backend: cookie, tls: {names: [shop.example.com]}}
      strict: {bind: 8443, backend: turns, tls: {minimum: "1.3"}}
      wire: {bind: 9443, mode: tcp, backend: connections, tls: {}}
    backends: &backends
      turns: {nodes: [web1, web2], port: 80}
      busy: {nodes: [web1, web2], port: 80, balance: leastconn}
      hashed: {nodes: [web1, web2], port: 80, balance: source}
      cookie: {nodes: [web1, web2], port: 80, sticky: cookie}
      address: {nodes: [web1, web2], port: 80, sticky: source}
      connections: {nodes: [web1, web2], port: 80, mode: tcp}
  side:
    engine: nginx
    nodes: [lb2]
    frontends: *frontends
    backends: *backends

web:
  bare-nginx: {nodes: [web1], engine: nginx}
  pages-nginx: {nodes: [web1], engine: nginx, port: 8080, site: ../web/pages, health_path: /alive}
  app-nginx: {nodes: [web1], engine: nginx, port: 8081, upstream: "http://10.89.148.22:80"}
  php-nginx: {nodes: [web1], engine: nginx, port: 8082, site: ../web/scripts, php: {}}
  bare-apache: {nodes: [web2], engine: apache}
  pages-apache: {nodes: [web2], engine: apache, port: 8080, site: ../web/pages, health_path: /alive}
  app-apache: {nodes: [web2], engine: apache, port: 8081, upstream: "http://10.89.148.21:80"}
  php-apache: {nodes: [web2], engine: apache, port: 8082, site: ../web/scripts, php: {}}
