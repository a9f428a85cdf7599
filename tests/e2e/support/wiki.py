"""A client of MediaWiki's web API, which logs in, edits pages and uploads files."""

import json
import threading
import time
import urllib.request
from http.client import HTTPException
from itertools import count
from urllib.parse import urlencode

from .command import wait_for

BOUNDARY = "cluster-test-boundary"


class WikiError(Exception):
    """The wiki refused a request."""


class Wiki:
    """A session of the account Admin."""

    def __init__(self, address, password):
        self.url = f"http://{address}"
        self.opener = urllib.request.build_opener(
            urllib.request.ProxyHandler({}), urllib.request.HTTPCookieProcessor()
        )
        token = self.call(action="query", meta="tokens", type="login")["query"]["tokens"]["logintoken"]
        login = {"username": "Admin", "password": password, "logintoken": token, "loginreturnurl": self.url}
        assert self.call(action="clientlogin", **login)["clientlogin"]["status"] == "PASS"
        self.token = self.call(action="query", meta="tokens")["query"]["tokens"]["csrftoken"]

    def send(self, body, headers):
        request = urllib.request.Request(f"{self.url}/api.php?format=json&formatversion=2", body, headers)
        with self.opener.open(request, timeout=30) as response:
            reply = json.load(response)
        if "error" in reply:
            raise WikiError(reply["error"])
        return reply

    def call(self, **fields):
        return self.send(urlencode(fields).encode(), {})

    def edit(self, title, text):
        """Save a page. It fails if the session has been lost."""
        reply = self.call(action="edit", title=title, text=text, token=self.token, **{"assert": "user"})
        if reply["edit"]["result"] != "Success":
            raise WikiError(reply)

    def texts(self, titles):
        """Return the text of each of these pages that exists."""
        found = {}
        for start in range(0, len(titles), 50):
            batch = "|".join(titles[start : start + 50])
            reply = self.call(action="query", prop="revisions", rvprop="content", rvslots="main", titles=batch)
            pages = (page for page in reply["query"]["pages"] if "revisions" in page)
            found |= {page["title"]: page["revisions"][0]["slots"]["main"]["content"] for page in pages}
        return found

    def upload(self, name, content):
        """Upload a file, and return its URL."""
        fields = {'name="action"': b"upload", 'name="filename"': name.encode(), 'name="ignorewarnings"': b"1"}
        fields |= {f'name="file"; filename="{name}"': content, 'name="token"': self.token.encode()}
        body = b"".join(
            f"--{BOUNDARY}\r\nContent-Disposition: form-data; {field}\r\n\r\n".encode() + value + b"\r\n"
            for field, value in fields.items()
        )
        headers = {"Content-Type": f"multipart/form-data; boundary={BOUNDARY}"}
        return self.send(body + f"--{BOUNDARY}--\r\n".encode(), headers)["upload"]["imageinfo"]["url"]


class Editor:
    """Creates one page after another while the `with` block runs, and remembers which the wiki acknowledged."""

    def __init__(self, wiki, name):
        self.wiki, self.name = wiki, name
        self.acknowledged, self.failures, self.longest_pause = {}, [], 0.0
        self.stopping = threading.Event()
        self.thread = threading.Thread(target=self.run, daemon=True)

    def run(self):
        last = time.monotonic()
        for number in count():
            if self.stopping.wait(0.2):
                return
            title, text = f"{self.name} {number}", f"Größe {number}: 寿司"
            try:
                self.wiki.edit(title, text)
            except (OSError, ValueError, HTTPException, WikiError) as error:
                self.failures.append(str(error)[:200])
            else:
                self.acknowledged[title] = text
                self.longest_pause, last = max(self.longest_pause, time.monotonic() - last), time.monotonic()

    def wait_for_edits(self, more=10):
        wanted = len(self.acknowledged) + more
        wait_for(f"{more} more edits", lambda: len(self.acknowledged) >= wanted, 180)

    def lost(self):
        """Return the acknowledged pages that are missing, or have another text."""
        stored = self.wiki.texts(list(self.acknowledged))
        return [title for title, text in self.acknowledged.items() if stored.get(title) != text]

    def __enter__(self):
        self.thread.start()
        self.wait_for_edits()
        return self

    def __exit__(self, *_):
        self.stopping.set()
        self.thread.join()
        print(
            f"{self.name}: {len(self.acknowledged)} edits, {len(self.failures)} failures, "
            f"longest pause {self.longest_pause:.1f} s"
        )
