"""Build the offline archive for this machine's architecture.

Python comes from conda-forge, whose builds can be moved and run on an old glibc; the libraries are PyPI's manylinux
wheels.  conda-pack takes the build folder's path out of the files.

The versions are those of pins.toml.  `--renew` takes the newest instead, and pins them if the archive works.
"""

import os
import platform
import shutil
import subprocess
import sys
import tarfile
import tempfile
import tomllib
from pathlib import Path

import conda_pack

import pcmklog
from pcmklog.database.processor import OLD_CPU_FOLDER
from tools.offline.licences import list_conda_packages, list_wheels, write_licences
from tools.offline.pins import Pins, check_pinned, collect_versions, list_requirements, read_pins, write_pins
from tools.offline.symbols import find_unmet_needs

HERE = Path(__file__).parent
ROOT = HERE.parent.parent
SAMPLE = ROOT / "sample_logs/bundles/corosync3-killed-and-fenced.tar.gz"
PYTHON = "3.14"
"""The last version for which DuckDB 1 has a build.  The archive needs that DuckDB on old processors."""
PIP = (sys.executable, "-m", "pip", "--quiet", "--disable-pip-version-check")
GLIBC = (2, 28)
"""That of RHEL 8."""
UNUSED_PACKAGES = ("ld_impl_linux-*", "readline-*", "ncurses-*", "tk-*", "tzdata-*", "libnsl-*", "libxcrypt-*")
"""Python depends on these and pcmklog does not.  The linker and readline are under the GPL, without an exception."""
UNUSED_MODULES = ("readline", "_curses*", "_tkinter", "nis", "_crypt")
UNUSED_FILES = (
    *("include/*", "share/*", "lib/libpython*"),  # the program `python` is linked statically
    *("*/idlelib/*", "*/tkinter/*", "*/ensurepip/*", "*/site-packages/*/tests/*", f"{OLD_CPU_FOLDER}/*/tests/*"),
)
COMPILED_IN_PREFIX = "/opt/pcmklog/python"
"""Where OpenSSL and the like look for their settings: a place that only root can write to."""


def run(*command: str | Path, **variables: str) -> None:
    """Run a step of the build."""
    subprocess.run([str(part) for part in command], check=True, env=os.environ | variables)  # noqa: S603


def create_python(prefix: Path, pins: Pins) -> None:
    """Create a conda environment with Python and the C++ runtime that the wheels expect."""
    options = ("--quiet", "--yes", "--prefix", prefix)
    channel = ("--override-channels", "--channel", "conda-forge")
    glibc = ".".join(map(str, GLIBC))
    packages = list_requirements(pins, "conda") or [f"python={PYTHON}", "libstdcxx"]
    run("micromamba", "create", *options, *channel, *packages, CONDA_OVERRIDE_GLIBC=glibc)
    patterns = (*UNUSED_PACKAGES, "pip-*", "setuptools-*", "wheel-*", "packaging-*")
    records = [path for pattern in patterns for path in (prefix / "conda-meta").glob(pattern)]
    run("micromamba", "remove", *options, "--force", *(path.stem.rsplit("-", 2)[0] for path in records))


def install_wheels(target: Path, *requirements: str | Path) -> None:
    """Install packages and their dependencies into a folder, as wheels for the oldest glibc."""
    tags = ["manylinux2014", *(f"manylinux_2_{minor}" for minor in range(17, GLIBC[1] + 1))]
    run(
        *(*PIP, "install", "--target", target, "--no-compile", "--only-binary", ":all:"),
        *("--python-version", PYTHON, *(f"--platform={tag}_{platform.machine()}" for tag in tags)),
        *requirements,
    )
    for outside in ("bin", "share"):  # scripts that name the Python of the build; plotly's extension for Jupyter
        shutil.rmtree(target / outside, ignore_errors=True)
    for record in target.glob("*.dist-info/direct_url.json"):
        record.unlink()


def install_libraries(prefix: Path, scratch: Path, pins: Pins) -> dict[str, Path]:
    """Install pcmklog, and on x86-64 the extra `old-cpu` beside it; return the folder of each group of pins."""
    site_packages, old_cpu = prefix / f"lib/python{PYTHON}/site-packages", prefix / OLD_CPU_FOLDER
    run(*PIP, "wheel", "--no-deps", "--wheel-dir", scratch / "wheel", ROOT)
    # conda's Python looks for time zones only where it was installed, and then in the package tzdata.
    install_wheels(site_packages, *(scratch / "wheel").glob("*.whl"), "tzdata", *list_requirements(pins, "wheels"))
    if platform.machine() != "x86_64":
        return {"wheels": site_packages}
    project = tomllib.loads((ROOT / "pyproject.toml").read_text("utf-8"))["project"]
    install_wheels(old_cpu, *project["optional-dependencies"]["old-cpu"], *list_requirements(pins, "old-cpu"))
    return {"wheels": site_packages, "old-cpu": old_cpu}


def assemble_folder(folder: Path, scratch: Path, pins: Pins) -> Pins:
    """Fill the folder that users unpack; return the versions in it."""
    prefix = scratch / "environment"
    create_python(prefix, pins)
    groups = {"conda": list(list_conda_packages(prefix))}
    groups |= {group: list(list_wheels(target)) for group, target in install_libraries(prefix, scratch, pins).items()}
    folder.mkdir()
    write_licences([package for packages in groups.values() for package in packages], folder / "licences")
    unused = [*UNUSED_FILES, "conda-meta/*", *(f"*/lib-dynload/{module}.*" for module in UNUSED_MODULES)]
    conda_pack.pack(
        prefix=str(prefix),
        output=str(folder / "python"),
        format="no-archive",
        dest_prefix=COMPILED_IN_PREFIX,
        filters=[("exclude", pattern) for pattern in unused],
    )
    # Users may not be able to write here, and copying changes the times that ordinary bytecode is checked by.
    compile_all = ("-m", "compileall", "-qq", "-f", "--invalidation-mode", "unchecked-hash", "-s", folder)
    run(folder / "python/bin/python3", "-I", *compile_all, "-x", "/(test|lib2to3)/", folder / "python/lib")
    for name in ("pcmklog", "README.txt"):
        shutil.copy(HERE / name, folder)
    shutil.copytree(ROOT / "docs", folder / "docs")
    return collect_versions(groups)


def _owned_by_root(member: tarfile.TarInfo) -> tarfile.TarInfo:
    member.uid = member.gid = 0
    member.uname = member.gname = "root"
    member.mode = 0o755 if member.mode & 0o100 else 0o644
    return member


def try_archive(archive: Path, scratch: Path) -> None:
    """Unpack the archive elsewhere and analyse a sample with it; ValueError if the fault is not found.

    Where qemu is installed, that is repeated on a processor without AVX2 and SSE4.2.
    """
    run("tar", "--extract", "--file", archive, "--directory", scratch)
    (launcher,) = scratch.glob("*/pcmklog")
    commands: list[list[str | Path]] = [[launcher]]
    if platform.machine() == "x86_64" and shutil.which("qemu-x86_64"):
        emulated: list[str | Path] = ["qemu-x86_64", "-cpu", "kvm64", launcher.parent / "python/bin/python3", "-I"]
        if os.environ.get("OPENBLAS_CORETYPE"):  # NumPy then uses that processor's instructions, also under emulation
            sys.stderr.write("OPENBLAS_CORETYPE is set: only DuckDB is tried on an old processor.\n")
            query = "import pcmklog, duckdb; duckdb.sql('select 1').fetchall()"  # pcmklog chooses the build of DuckDB
            run(*emulated, "-c", query)
        else:
            commands.append([*emulated, "-m", "pcmklog"])
    for start in commands:
        command = [*start, "analyze", SAMPLE, "--output", scratch / "reports"]
        done = subprocess.run(command, check=False, capture_output=True, text=True, cwd=scratch)  # noqa: S603
        if done.returncode != 1 or "was fenced" not in done.stdout:
            raise ValueError(f"The archive does not analyse the sample: {done.stderr.strip()}")


def build_archive(output: Path, *, renew: bool = False) -> Path:
    """Build the archive, check it, and only then put it into the output folder."""
    name = f"pcmklog-{pcmklog.__version__}-linux-{platform.machine()}"
    pins = read_pins()
    with tempfile.TemporaryDirectory() as temporary:
        scratch = Path(temporary)
        installed = assemble_folder(scratch / name, scratch, {} if renew else pins)
        if not renew:
            check_pinned(installed, pins)
        if unmet := list(find_unmet_needs(scratch / name, GLIBC)):
            raise ValueError(" ".join(unmet))
        archive = scratch / f"{name}.tar.gz"
        with tarfile.open(archive, "w:gz", compresslevel=6) as tar:
            tar.add(scratch / name, name, filter=_owned_by_root)
        (scratch / "trial").mkdir()
        try_archive(archive, scratch / "trial")
        if renew:
            write_pins({**pins, **installed})  # only x86-64 installs the group `old-cpu`
        output.mkdir(parents=True, exist_ok=True)
        return Path(shutil.move(archive, output / archive.name))


def main(arguments: list[str]) -> str | None:
    """Build the archive; return the sentence to exit with if that fails."""
    folders = [argument for argument in arguments if argument != "--renew"]
    if len(folders) != 1:
        return "Usage: python -m tools.offline [--renew] FOLDER"
    if sys.platform != "linux" or not shutil.which("micromamba"):
        return "The offline archive is built on Linux, with micromamba on the PATH."
    try:
        archive = build_archive(Path(folders[0]), renew="--renew" in arguments)
    except (subprocess.CalledProcessError, conda_pack.CondaPackException, ValueError) as error:
        return f"No archive was written. {error}"
    print(f"{archive}: {archive.stat().st_size / 1e6:.0f} MB")  # noqa: T201
    return None


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
