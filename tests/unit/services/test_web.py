"""Tests for the configuration of web servers that forward requests to an application."""

import pytest

from tests.unit.services.load_balancer.role_files import render_template


@pytest.mark.parametrize("scheme", ["http", "https"])
def test_apache_enables_tls_only_for_an_application_that_uses_it(scheme: str) -> None:
    """Apache's TLS module and TLS proxying are enabled only if the application's URL begins with https.

    If they were missing for such a URL, Apache would start and pass its health check, but respond with status 500.
    """
    site = {"name": "app", "port": 80, "health_path": "/healthz", "upstream": f"{scheme}://127.0.0.1:8443"}
    text = render_template("web", "apache/apache2.conf", {"web_node_name": "web1", "web_sites": [site]})
    assert [line in text for line in ("LoadModule ssl_module", "SSLProxyEngine On")] == [scheme == "https"] * 2


@pytest.mark.parametrize(("path", "expected"), [("", ""), ("/", "/"), ("/app", "/app/"), ("/app/", "/app/")])
def test_nginx_appends_requests_to_the_path_of_an_application(path: str, expected: str) -> None:
    """If the application's URL has a path, that path gets a trailing slash in `proxy_pass`.

    Without the slash after /app, a request for /cart would be forwarded as /appcart.
    """
    site = {"name": "app", "port": 80, "health_path": "/healthz", "upstream": f"http://127.0.0.1:3000{path}"}
    text = render_template("web", "nginx/nginx.conf", {"web_node_name": "web1", "web_sites": [site]})
    assert f"proxy_pass http://127.0.0.1:3000{expected};" in text
