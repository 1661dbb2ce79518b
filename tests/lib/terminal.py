"""An interactive bash on a pseudo-terminal, into which a test types the manual's commands."""

import re
import subprocess

import case
from lab import TOOL_LIMIT_S, Process

SHELL = (
    'exec env SHELL=/bin/sh script --quiet --echo never -c \'HISTFILE= PS1="[status \\$?]" bash '
    "--norc --noediting' /dev/null"
)
PROMPT = re.compile(r"\[status (\d+)\]")
COLOUR = re.compile(r"\x1b\[[\d;]*m")


class Terminal:
    def __init__(self, lab, argv, env=None, limit_s=TOOL_LIMIT_S):
        """`argv` runs the command line SHELL."""
        self.process = lab.adopt(
            Process("terminal", ["env", "--default-signal", *argv], lab.dir / "terminal.log", env, subprocess.PIPE)
        )
        lab.on_close(self.process.kill)  # hangs up; an interactive bash ignores SIGTERM
        self.limit_s, self.start = limit_s, 0
        self.finish("bash")

    def press(self, keys):
        self.process.popen.stdin.write(keys.encode())
        self.process.popen.stdin.flush()

    def read_until(self, text=None):
        """The current command's output, once it has this text or has ended."""

        def read():
            output = self.process.log()[self.start :]
            return ((text and text in output) or PROMPT.search(output)) and output

        return self.process.wait_until(text or "the prompt", read, self.limit_s)

    def finish(self, line, status=0):
        prompt = PROMPT.search(output := self.read_until())
        self.start += prompt.end()
        case.equal(int(prompt[1]), status, f"{output[-6000:]}\nthe exit status of {line}")
        return COLOUR.sub("", output[: prompt.start()])

    def run(self, block):
        """Types each line, which must succeed, and confirms apt's question. Returns their output."""
        output = ""
        for line in block.splitlines():
            self.press(f"{line}\n")
            if not PROMPT.search(self.read_until("[Y/n]")):
                self.press("y\n")
            output += self.finish(line)
        return output

    def leave(self):
        self.press("exit\n")
        self.process.wait()
