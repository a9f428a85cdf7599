"""Read the machine lists of other tools: Ansible inventories and Terraform state files."""
