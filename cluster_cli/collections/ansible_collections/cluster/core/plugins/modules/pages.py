#!/usr/bin/python
"""The documentation of the action plugin `pages`, which runs on the control machine."""

DOCUMENTATION = r"""
module: pages
short_description: Make the directory of a web site follow a directory on the control machine
description:
  - Copies the files that differ to /srv/www/NAME in one transfer, and removes the copies of deleted files.
  - Other files in that directory stay. Links are followed. The directories of Git, Mercurial and Subversion are
    left out.
options:
  name: {description: Name of the site., type: str, required: true}
  source: {description: The directory on the control machine; empty for none., type: str, required: true}
author: the cluster maintainers
"""

EXAMPLES = r"""
- name: Copy the pages
  cluster.core.pages:
    name: shop
    source: /home/me/shop/site
"""
