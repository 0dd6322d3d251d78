"""Who receives the connections to a shared port. MethodTest.java runs this file."""

import os
import socket
import subprocess
import unittest

from .listeners import listens_alone


class ListenersTest(unittest.TestCase):
    def test_a_process_is_alone_only_after_the_standby_has_left(self) -> None:
        with socket.create_server(("127.0.0.1", 0), reuse_port=True) as handed_over:
            address = handed_over.getsockname()
            standby = subprocess.Popen(
                ["cat"], stdin=subprocess.PIPE, pass_fds=[handed_over.fileno()]
            )
        own, port = os.getpid(), address[1]
        with standby:
            self.assertTrue(listens_alone(standby.pid, port))
            self.assertFalse(listens_alone(own, port))
            with socket.create_server(address, reuse_port=True):
                self.assertFalse(listens_alone(own, port))
                standby.communicate()
                self.assertTrue(listens_alone(own, port))
        self.assertFalse(listens_alone(own, port))
