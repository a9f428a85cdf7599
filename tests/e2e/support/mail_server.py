"""A mail server on the loopback address of a node. It prints each session. The argument is its port."""

import socketserver
import sys


class Session(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        self.wfile.write(b"220 ready\r\n")
        for line in self.rfile:
            print(line.decode(), end="", flush=True)
            if line[:4].lower() == b"data":
                self.wfile.write(b"354 go on\r\n")
                print(b"".join(iter(self.rfile.readline, b".\r\n")).decode(), flush=True)
            self.wfile.write(b"221 bye\r\n" if line[:4].lower() == b"quit" else b"250 done\r\n")


if __name__ == "__main__":
    socketserver.TCPServer(("127.0.0.1", int(sys.argv[1])), Session).serve_forever()
