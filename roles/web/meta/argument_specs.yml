---
argument_specs:
  main:
    short_description: Serve web sites with nginx or apache
    options:
      web_engine:
        type: str
        choices: [nginx, apache]
        description: Web server software.
      web_sites:
        type: list
        elements: dict
        description: The sites, each on its own port.
        options:
          name:
            type: str
            required: true
            description: Name of the site, and of its directory in /srv/www.
          port:
            type: int
            required: true
            description: Port to listen on.
          health_path:
            type: str
            required: true
            description: Path of the health page, which returns status 200 while the web server works.
          site:
            type: str
            required: true
            description: Directory with the pages, on the control machine. '' selects a small default page.
          upstream:
            type: str
            required: true
            description: URL of an application that receives all requests except health checks. Empty for none.
          tls_port:
            type: int
            description: Further port, on which load balancers connect with TLS.
          upstream_tls:
            type: dict
            description: How the certificate of the upstream is verified. Without this, it is not.
            options:
              name: {type: str, required: true, description: Name that it must have.}
              authority: {type: str, required: true, description: 'File with its CA on the control machine, or empty.'}
              ca_file: {type: str, description: 'File with its CA on the node, if `authority` is empty. By default, those of the system.'}
          root:
            type: str
            description: Directory on the node that is served instead of /srv/www/NAME.
          php:
            type: dict
            description: Settings of PHP-FPM, if the site has PHP scripts.
            options:
              extensions: {type: list, elements: str, required: true, description: Extensions to install.}
              user: {type: str, required: true, description: Account that runs the scripts.}
              workers: {type: int, required: true, description: Maximum number of processes.}
              scripts: {type: list, elements: str, required: true, description: Scripts that may run. Empty for all.}
              writable_scripts: {type: list, elements: str, description: Patterns of scripts that may run although `user` can write them.}
              fallback: {type: str, required: true, description: Script for requests without a file. Empty for none.}
              settings: {type: dict, required: true, description: Settings of php.ini.}
              proxies:
                type: list
                elements: str
                required: true
                description: Addresses of the load balancers whose headers name the client's address and protocol.
          config:
            type: str
            description: Additional lines for the server block of nginx, or the VirtualHost of apache.
      web_status_port:
        type: int
        description: Port on 127.0.0.1 at which the web server shows its counters; 0 for none.
      web_node_name:
        type: str
        description: Name of this node in the health page and in the header X-Served-By.
