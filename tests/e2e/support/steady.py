"""Send requests at a fixed rate, however slowly they are answered, as independent visitors do."""

import http.client
import random
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from typing import NamedTuple


class Answer(NamedTuple):
    """The answer to a request. `status` is 0 if there was none."""

    sent_at: float
    seconds: float
    status: int
    server: str


def since(answers: list[Answer], moment: float) -> list[Answer]:
    """Return the answers to the requests after a time of `time.monotonic`."""
    return [answer for answer in answers if answer.sent_at >= moment]


@contextmanager
def visitors(
    address: str, path: str, per_second: float, *, port: int = 80, at_most: int = 200
) -> Iterator[list[Answer]]:
    """Yield a list that grows with the answers. No request is sent while `at_most` are in progress."""
    answers: list[Answer] = []
    stop, places, chance = threading.Event(), threading.Semaphore(at_most), random.Random(1)

    def request(number: int) -> None:
        start, status, server = time.monotonic(), 0, ""
        try:
            with closing(http.client.HTTPConnection(address, port, timeout=30)) as connection:
                connection.request("GET", f"{path}/{number}")
                response = connection.getresponse()
                response.read()
                status, server = response.status, response.getheader("X-Served-By", "")
        except (OSError, http.client.HTTPException):
            pass
        answers.append(Answer(start, time.monotonic() - start, status, server))
        places.release()

    def send() -> None:
        with ThreadPoolExecutor(at_most) as pool:
            while not stop.wait(chance.expovariate(per_second)):
                if places.acquire(blocking=False):
                    pool.submit(request, chance.randrange(100_000))

    sender = threading.Thread(target=send)
    sender.start()
    try:
        yield answers
    finally:
        stop.set()
        sender.join()
