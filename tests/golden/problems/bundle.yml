name: closed
network: {subnet: 10.0.0.0/24}
system: {bundle: software.tar}
nodes:
  web1: {address: 10.0.0.11}
  web2: {address: 10.0.0.12, release: noble}
runners:
  run1: {address: 10.0.0.5}
