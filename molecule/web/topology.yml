---
# nginx and Apache, each with a default page, custom pages, PHP scripts, and an application.
name: m-web
provider: podman
network: {subnet: 10.89.114.0/24}

nodes:
  web1: {address: 10.89.114.11}
  web2: {address: 10.89.114.12}

web:
  bare-nginx: {nodes: [web1], engine: nginx}
  pages-nginx: {nodes: [web1], engine: nginx, port: 8080, site: pages, health_path: /alive}
  app-nginx: {nodes: [web1], engine: nginx, port: 8081, upstream: "http://10.89.114.12:80"}
  php-nginx: {nodes: [web1], engine: nginx, port: 8082, site: scripts, php: {}}
  bare-apache: {nodes: [web2], engine: apache}
  pages-apache: {nodes: [web2], engine: apache, port: 8080, site: pages, health_path: /alive}
  app-apache: {nodes: [web2], engine: apache, port: 8081, upstream: "http://10.89.114.11:80"}
  php-apache: {nodes: [web2], engine: apache, port: 8082, site: scripts, php: {}}
