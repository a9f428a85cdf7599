name: playbooks
provider: podman
nodes: {web1: {}}
web: {shop: {nodes: [web1]}}
playbooks:
  verify: {file: playbooks/missing.yml}
  place: {file: playbooks/hosts.yml, before: webb}
  both: {file: playbooks/map.yml, before: web, after: web, nodes: [web2]}
  tasks: {file: playbooks/tasks.yml}
  syntax: {file: playbooks/syntax.yml}
  prompt: {file: playbooks/prompt.yml}
