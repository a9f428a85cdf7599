"""The conformance suite: the same steps for every service, driven by its declarations and by an example topology.

    pytest tests/conformance --example web

A new service needs a place in one of `examples/*.yml`. If it stores data, it also needs a class in `data.py`.
"""
