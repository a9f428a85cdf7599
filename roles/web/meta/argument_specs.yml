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
          config:
            type: str
            description: Additional lines for the server block of nginx, or the VirtualHost of apache.
      web_node_name:
        type: str
        description: Name of this node in the health page and in the header X-Served-By.
