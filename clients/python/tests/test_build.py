import subprocess
import sys
import tempfile
import unittest
import zipfile
from pathlib import Path

import build_backend


class Distributions(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = folder.name

    def output(self, *command: str) -> str:
        return subprocess.check_output(command, cwd=self.folder, text=True).strip()

    def test_a_rebuild_from_the_source_distribution_is_byte_identical(self) -> None:
        sdist, wheel = build_backend.build_sdist(self.folder), build_backend.build_wheel(self.folder)
        self.output("tar", "xf", sdist)
        self.output(sys.executable, f"{build_backend.STEM}/build_backend.py", "again")
        for name in sdist, wheel:
            self.assertEqual(Path(self.folder, name).read_bytes(), Path(self.folder, "again", name).read_bytes())

    def test_an_editable_wheel_imports_from_the_source_directory(self) -> None:
        with zipfile.ZipFile(Path(self.folder, build_backend.build_editable(self.folder))) as wheel:
            wheel.extractall(self.folder)
        program = "import site; site.addsitedir('.'); import concordat_client; print(concordat_client.__file__)"
        self.assertEqual(Path(self.output(sys.executable, "-BIS", "-c", program)).parents[1], build_backend.ROOT)
