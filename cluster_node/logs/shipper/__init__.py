"""Send stored logs to Elasticsearch and Loki."""
