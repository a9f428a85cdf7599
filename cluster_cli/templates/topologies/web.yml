# Web servers on four existing machines: two load balancers with a virtual IP, and two web servers.
# Replace the addresses with yours. Then run `cluster validate`, `cluster plan` and `cluster up`.
name: {name}
provider: existing

network:
  subnet: 10.0.0.0/24 # the network with the machines and the virtual IP

# SSH access to the machines. The user needs sudo. Without `key`, your SSH agent and default keys are used.
ssh:
  user: admin
  # key: ~/.ssh/id_ed25519
  # jump: ops@bastion.example.com

nodes:
  lb1: {address: 10.0.0.11, site: rack-a}
  lb2: {address: 10.0.0.12, site: rack-b}
  web1: {address: 10.0.0.21, site: rack-a}
  web2: {address: 10.0.0.22, site: rack-b}

time:
  servers: [lb1, lb2]
  # upstream: [ntp1.example.com, ntp2.example.com] # default: the sources that these machines had

load_balancers:
  edge:
    nodes: [lb1, lb2]
    virtual_ips:
      - {address: 10.0.0.100, prefer: lb1} # address for clients; if lb1 fails, lb2 takes it over
    frontends:
      web: {bind: 80, backend: web}
    backends:
      web:
        nodes: [web1, web2]
        port: 80
        balance: leastconn
        check: {path: /healthz}

web:
  web: {nodes: [web1, web2]} # add `site: DIRECTORY` for your files, or `upstream: URL` for your application
