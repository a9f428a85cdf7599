"""The names of the log index in OpenSearch, and what counts as a word in it."""

import re

ENDPOINT = "log-search"  # among the shipper's endpoints
TEMPLATE = "/_index_template/cluster-logs"
INDEX_FORMAT, INDEXES = "cluster-logs-%Y.%m.%d", "cluster-logs-*"
SEPARATOR = r"[^\p{L}\p{N}]+"  # in Java's notation; the opposite of WORD
WORD = re.compile(r"[^\W_]+")
