"""Run caches with Redis, Valkey or Memcached."""
