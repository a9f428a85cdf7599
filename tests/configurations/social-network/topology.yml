# A social network: pages, size-limited uploads, a cache, and a separate server for event streams and WebSockets.
# Source: mastodon/mastodon, dist/nginx.conf
name: configurations
provider: podman
network: {subnet: 10.89.80.0/24}
networks: {service: {subnet: 10.89.81.0/24, nodes: [lb1, lb2, lb3]}}
nodes: {lb1: {}, lb2: {}, lb3: {}, app1: {}}
load_balancers:
  site:
    engine: nginx
    nodes: [lb3]
    config: proxy_cache_path /var/lib/nginx/pages keys_zone=pages:10m inactive=7d max_size=1g;
    frontends:
      plain:
        bind: 80
        redirect: secure
        routes: [{paths: [/.well-known/acme-challenge], backend: pages}]
      secure:
        bind: 443
        backend: pages
        tls: {names: [social.example.com]}
        routes: [{paths: [/api/v1/streaming], backend: streams}]
    backends:
      pages:
        nodes: [app1]
        port: 3000
        error_page: down.html
        config: |
          client_max_body_size 80m;
          proxy_buffering on;
          proxy_cache pages;
          proxy_cache_valid 200 7d;
      streams: {nodes: [app1], port: 3010}
