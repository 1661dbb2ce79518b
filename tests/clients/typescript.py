"""A TypeScript client that @hey-api/openapi-ts generates, and that validates requests and responses with Zod."""

import json
import pathlib
import shutil

import api
import case
from fake_previews import FakePreviews
from lab import BUILD, Lab

MODULES = BUILD / "clients/node_modules"
GENERATOR = {
    "input": "./openapi.json",
    "output": "api",
    "plugins": ["@hey-api/client-fetch", "zod", {"name": "@hey-api/sdk", "validator": True}],
}
COMPILER = ["--strict", "--skipLibCheck", "--target", "es2022", "--module", "commonjs", "--types", "node"]
LIMIT_S = 600


def test_a_generated_client_runs_a_site(lab: Lab) -> None:
    case.need_program("node")
    if not MODULES.exists():
        raise case.Skip(f'the npm packages are not in {MODULES}; "make clients-test" installs them')
    control, folder = api.bar(lab), lab.dir / "client"
    FakePreviews(control.host).start()
    case.encoder(lab, "camera", media={"group": "239.10.0.1", "port": 5004})
    control.wait_heard("camera")
    folder.mkdir()
    (folder / "node_modules").symlink_to(MODULES)
    (folder / "openapi.json").write_bytes(
        api.Client(control.host).send("GET", "/api/v1/openapi.json").getresponse().read()
    )
    (folder / "openapi-ts.config.mjs").write_text(f"export default {json.dumps(GENERATOR)};")
    shutil.copy(pathlib.Path(__file__).with_name("integrator.ts"), folder)
    for argv in (
        [MODULES / ".bin/openapi-ts"],
        [MODULES / ".bin/tsc", *COMPILER, "integrator.ts"],
        ["node", "integrator.js", f"http://127.0.0.1:{api.PORT}/api/v1", api.token(control)],
    ):
        done = control.host.call(["env", "-C", folder, *argv], timeout=LIMIT_S)
        case.equal(done.returncode, 0, f"{argv[0]}: {done.stdout}{done.stderr}")
    case.equal(done.stdout, "done\n", "the client's last step")
