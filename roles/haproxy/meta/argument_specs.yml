---
argument_specs:
  main:
    short_description: Balance HTTP and TCP traffic with haproxy
    options:
      haproxy_frontends:
        type: list
        elements: dict
        description: Ports that clients connect to.
        options:
          name:
            type: str
            required: true
            description: Name of the frontend.
          mode:
            type: str
            required: true
            choices: [http, tcp]
            description: Whether HTTP requests or TCP connections are balanced.
          binds:
            type: list
            elements: str
            required: true
            description: Addresses to listen on, for example '*:80' or '10.0.0.1:80'.
          backend:
            type: str
            description: Name of the backend for all traffic that matches no entry of `hosts`.
          redirect_port:
            type: int
            description: If set, the frontend has no backend, and redirects clients to HTTPS on this port.
          hosts:
            type: list
            elements: dict
            description: Routes that choose a backend by host name and path. List the most specific names first.
            options:
              names:
                type: list
                elements: str
                required: true
                description: >-
                  Host names in lower case, or patterns such as *.example.com. In the last entry, an empty list matches all other
                  names.
              paths:
                type: list
                elements: dict
                required: true
                description: The backend for each path prefix, longest prefix first. In TCP mode, the only possible prefix is /.
                options:
                  path:
                    type: str
                    required: true
                    description: Path prefix. It matches this path and all paths below it.
                  whole_segments:
                    type: bool
                    description: If false, the prefix also matches longer names, as /api does /apis. True if omitted.
                  backend:
                    type: str
                    required: true
                    description: Name of the backend.
          limit:
            type: dict
            description: Maximum rate of requests from one client address. Further requests get status 429.
            options:
              requests:
                type: int
                required: true
                description: Number of requests that are allowed per period.
              period_ms:
                type: int
                required: true
                description: Length of the period in milliseconds.
          forwarded_headers:
            type: bool
            description: Whether X-Forwarded-For and X-Forwarded-Proto are set. True if omitted.
          accept_proxy:
            type: bool
            description: Whether each connection must begin with a PROXY protocol header.
          config:
            type: str
            description: Additional lines for the frontend section.
          acme_account:
            type: str
            description: Name of the secret with the key of the ACME account.
          acme:
            type: bool
            description: Whether the frontend answers ACME challenges (HTTP-01).
          tls:
            type: dict
            description: TLS settings. If omitted, the frontend does not use TLS.
            options:
              certificate:
                type: str
                required: true
                description: Directory with the certificate that the role `certificates` creates.
              certificates:
                type: list
                elements: str
                description: Directories of additional certificates. haproxy picks the certificate by the requested host name.
              minimum:
                type: str
                required: true
                choices: ['1.2', '1.3']
                description: Minimum version of TLS.
              hsts:
                type: bool
                required: true
                description: Whether the frontend tells browsers to always use TLS (HSTS, RFC 6797).
      haproxy_backends:
        type: list
        elements: dict
        description: Pools of servers, and how traffic is distributed in each pool.
        options:
          name:
            type: str
            required: true
            description: Name of the backend.
          mode:
            type: str
            required: true
            choices: [http, tcp]
            description: Whether HTTP requests or TCP connections are balanced.
          protocol:
            type: str
            choices: [h2, grpc]
            description: Protocol of the servers, if it is not HTTP/1.1.
          tls:
            type: dict
            description: TLS settings for connections to the servers. If omitted, these connections do not use TLS.
            options:
              name:
                type: str
                required: true
                description: Name that the servers' certificates must have. It is also sent as SNI. Empty for no name.
              verify:
                type: bool
                required: true
                description: Whether the servers' certificates are verified.
              ca_file:
                type: str
                description: File on the node with the CA certificates, if `authority` is empty. By default, those of the system.
              authority:
                type: str
                required: true
                description: Path of the CA certificate on the control machine. Empty for the CAs that the system trusts.
          balance:
            type: str
            required: true
            choices: [roundrobin, leastconn, source]
            description: Balancing algorithm.
          check:
            type: dict
            required: true
            description: Health check of the servers.
            options:
              type:
                type: str
                required: true
                choices: [http, tcp, none]
                description: Type of the check. `http` requests a page, `tcp` only connects, and `none` disables the check.
              port:
                type: int
                description: Port to check, if it differs from the server's port.
              path:
                type: str
                description: Path of an HTTP check.
              host:
                type: str
                description: Host header of an HTTP check. The default is the name of the backend.
              expect:
                type: int
                description: HTTP status of a healthy server.
              interval_ms:
                type: int
                description: Milliseconds between checks.
              fast_interval_ms:
                type: int
                description: Milliseconds between checks while a server is going up or down.
              timeout_ms:
                type: int
                description: Timeout of a check in milliseconds.
              fall:
                type: int
                description: Number of failed checks after which a server is marked down.
              rise:
                type: int
                description: Number of successful checks after which a server is marked up again.
          one_at_a_time:
            type: bool
            description: Whether all connections go to a single server, until that server is down.
          sticky:
            type: str
            required: true
            choices: [none, cookie, source]
            description: >-
              How a client's requests are kept on the same server (by a cookie, or by source address).
          cookie:
            type: str
            description: Name of the cookie, if sticky is cookie.
          retries:
            type: int
            required: true
            description: How many times a failed connection or a failed safe request (GET, HEAD, OPTIONS) is retried.
          retry_timeouts:
            type: bool
            description: Whether a safe request is also retried when timeout_server_ms expires. The default is true.
          timeout_connect_ms:
            type: int
            required: true
            description: Timeout in milliseconds for connecting to a server.
          timeout_server_ms:
            type: int
            required: true
            description: Milliseconds that a server may take to begin its response.
          timeout_stream_ms:
            type: int
            description: Idle timeout in milliseconds for WebSockets, event streams, gRPC calls and TCP connections.
          send_proxy:
            type: str
            choices: [v1, v2]
            description: Version of the PROXY protocol for connections to the servers.
          error_page:
            type: str
            description: HTML page that clients get while no server is up, as a path on the control machine.
          config:
            type: str
            description: Additional lines for the backend section.
          servers:
            type: list
            elements: dict
            required: true
            description: The servers of the backend.
            options:
              name:
                type: str
                required: true
                description: Name of the server.
              tls_name:
                type: str
                description: Name that the certificate of this server must have.
              tls_port:
                type: int
                description: Port that is used instead of `port`, for a server that speaks TLS on another one.
              address:
                type: str
                required: true
                description: Address or name of the server.
              resolve:
                type: bool
                description: Whether the address is a host name that haproxy must resolve with DNS.
              port:
                type: int
                required: true
                description: Port of the server.
              weight:
                type: int
                description: Share of the traffic, relative to the other servers. The default is 1.
              backup:
                type: bool
                description: Whether the server gets traffic only while all others are down.
              agent:
                type: dict
                description: The `port` of the agent that reports the server's load, and the lowest percentage, `min_percent`.
              options:
                type: str
                description: Additional parameters for the server's line in haproxy.cfg.
      haproxy_stats:
        type: dict
        description: Statistics of the load balancer.
        options:
          tls:
            type: dict
            description: Where the statistics are served over HTTPS. Other machines are then redirected there.
            options:
              port: {type: int, required: true, description: Port to listen on.}
              certificate: {type: str, required: true, description: Directory with the certificate.}
          address:
            type: str
            required: true
            description: Address to listen on, in addition to the loopback address.
          port:
            type: int
            required: true
            description: Port to listen on.
          allow:
            type: list
            elements: str
            required: true
            description: Networks that can read the statistics. All clients can read /healthz.
      haproxy_metrics:
        type: dict
        description: Listener that serves metrics over TLS to monitoring nodes. Empty for none.
        options:
          address:
            type: str
            description: Address to listen on.
          port:
            type: int
            description: Port to listen on.
          certificate:
            type: str
            description: Directory with the certificate that the role `certificates` creates.
          authority:
            type: str
            description: CA certificate with which client certificates are verified.
      haproxy_node:
        type: str
        description: Name of this node among haproxy_peers.
      haproxy_peers_tls:
        type: dict
        description: >-
          Required with haproxy_peers. The `port` on which they reach each other, the directory `certificate`, the file `authority`,
          and the `name` that their certificates have.
      haproxy_peers:
        type: list
        elements: dict
        description: All load balancer nodes. If a backend has one_at_a_time, these nodes agree on the server that gets its connections.
        options:
          name:
            type: str
            required: true
            description: Name of the node.
          address:
            type: str
            required: true
            description: IP address of the load balancer.
          port:
            type: int
            required: true
            description: Port on which the load balancer accepts connections from its peers.
      haproxy_passwords:
        type: list
        elements: dict
        description: Passwords that health checks use. haproxy.cfg can read them with map(/etc/haproxy/passwords).
        options:
          name:
            type: str
            required: true
            description: Key under which the password is stored in /etc/haproxy/passwords.
          secret:
            type: str
            required: true
            description: Name of the secret with the password.
      haproxy_maxconn:
        type: int
        description: Maximum number of concurrent connections.
      haproxy_client_timeout_ms:
        type: int
        description: Timeout of inactive clients in milliseconds.
      haproxy_extra_config:
        type: str
        description: Additional sections for the end of haproxy.cfg.
