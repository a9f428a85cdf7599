---
# Address on which the agent listens.
load_agent_address: "{{ ansible_facts['default_ipv4']['address'] | default('') }}"

# Port on which the agent listens.
load_agent_port: 9210
