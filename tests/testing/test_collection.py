"""Neither a test nor a check is skipped if a folder is named with a configuration. `.ci/smoke` adds pytest 8."""

import pytest

from ..manual import FILES, blocks

PLUGIN = ("-p", "quorate.testing.plugin")
CHECK = '[[check]]\nname = "jugs"\nmodel = "die-hard"\n'
TESTS = {"test_top.py::test_own", "tests/test_below.py::test_own"}


@pytest.fixture(autouse=True)
def project(tmp_path):
    for folder in ("tests", "build"):
        (tmp_path / folder).mkdir()
    for test in TESTS:
        (tmp_path / test.partition("::")[0]).write_text("def test_own():\n    assert False\n")


def list_collected(done):
    assert done.returncode == 0, done.stdout + done.stderr
    return sorted(line for line in done.stdout.splitlines() if "::" in line)


def test_the_documented_settings_collect_tests_and_checks(run_pytest, tmp_path):
    (settings,) = blocks("docs/python.md", "toml")
    (tmp_path / "pyproject.toml").write_text(settings)
    (tmp_path / "file_lock.py").write_text(FILES["file_lock.py"])
    assert list_collected(run_pytest("--collect-only", "-q")) == sorted({*TESTS, "pyproject.toml::lock"})
    assert list_collected(run_pytest("--collect-only", "-q", "--ignore", "pyproject.toml")) == sorted(TESTS)


@pytest.mark.parametrize(
    ("file", "arguments"),
    [
        ("quorate.toml", "quorate.toml::jugs ."),
        ("tests/quorate.toml", ". tests/quorate.toml"),
        ("tests/quorate.toml", "test_top.py tests tests/quorate.toml"),
        ("build/quorate.toml", "test_top.py tests build/quorate.toml"),
    ],
)
def test_arguments_collect_tests_and_checks(file, arguments, run_pytest, tmp_path):
    (tmp_path / file).write_text(CHECK)
    done = run_pytest(*PLUGIN, "--collect-only", "-q", *arguments.split())
    assert list_collected(done) == sorted({*TESTS, f"{file}::jugs"})


def test_a_configuration_that_pytest_would_skip_is_refused(run_pytest, tmp_path):
    (tmp_path / "build/quorate.toml").write_text(CHECK)
    done = run_pytest(*PLUGIN, ".", "build/quorate.toml")
    assert done.returncode == pytest.ExitCode.USAGE_ERROR
    assert "build/quorate.toml" in done.stderr
