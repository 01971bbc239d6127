"""Reads .ci/suites."""

import dataclasses
import pathlib


@dataclasses.dataclass(frozen=True)
class Suite:
    name: str
    when: str
    minutes: str
    patterns: list[str]


def suites(*when: str) -> list[Suite]:
    lines = pathlib.Path(__file__).with_name("suites").read_text().splitlines()
    rows = [[cell.strip() for cell in line.split("|")] for line in lines if line[:1].isalpha()]
    return [Suite(row[0], row[1], row[2], row[3].split()) for row in rows if row[1] in when]
