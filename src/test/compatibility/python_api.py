"""Prints the public API of the Python client in the given directory, for the compatibility baseline."""

import ast
import importlib
import inspect
import sys
from annotationlib import Format
from collections.abc import Callable, Iterator

# Only the client creates terms.
INTERNAL = {"Term.__init__"}


def signature_of(function: Callable[..., object]) -> inspect.Signature:
    """Returns the signature, with its annotations as they are written in the source."""
    return inspect.signature(function, annotation_format=Format.STRING)


def describe(name: str, value: object) -> Iterator[str]:
    if inspect.isclass(value):
        yield f"{name} class"
        yield from (f"{name} extends {base.__name__}" for base in value.__mro__[1:-1] if base.__name__[0] != "_")
        for member in dir(value):
            attribute = inspect.getattr_static(value, member)
            special = member.endswith("__") and inspect.isfunction(attribute)
            if (special or not member.startswith("_")) and f"{name}.{member}" not in INTERNAL:
                yield from describe(f"{name}.{member}", attribute)
    elif isinstance(value, property) and value.fget:
        yield f"{name} property {signature_of(value.fget).return_annotation}"
        if value.fset:
            yield f"{name} writable"
    elif isinstance(value, (staticmethod, classmethod)):
        yield f"{name} {type(value).__name__}"
        yield from describe(name, value.__func__)
    elif inspect.isfunction(value):
        signature = signature_of(value)
        kind = "async def" if inspect.iscoroutinefunction(value) or inspect.isasyncgenfunction(value) else "def"
        yield f"{name} {kind} -> {signature.return_annotation}"
        yield from describe_parameters(name, signature)
    else:
        yield f"{name} {type(value).__name__}"


def describe_parameters(function: str, signature: inspect.Signature) -> Iterator[str]:
    required = []
    for position, parameter in enumerate(signature.parameters.values()):
        if parameter.name in ("self", "cls"):
            continue
        if parameter.kind in (parameter.VAR_POSITIONAL, parameter.VAR_KEYWORD):
            yield f"{function} {parameter.kind.description}"
            continue
        name = f"{function}({parameter.name})"
        if parameter.kind != parameter.KEYWORD_ONLY:
            yield f"{name} position {position}"
        if parameter.kind != parameter.POSITIONAL_ONLY:
            yield f"{name} keyword"
        if parameter.default is parameter.empty:
            required.append(parameter.name)
        else:
            yield f"{name} default={parameter.default!r}"
        if parameter.annotation is not parameter.empty:
            annotation = ast.parse(parameter.annotation, mode="eval").body
            yield from (f"{name} accepts {member}" for member in union_members(annotation))
    yield f"{function} requires [{', '.join(sorted(required))}]"


def union_members(annotation: ast.expr) -> list[str]:
    """Splits a union, so that a parameter can accept more types later."""
    if isinstance(annotation, ast.BinOp):
        return union_members(annotation.left) + union_members(annotation.right)
    return [ast.unparse(annotation)]


if __name__ == "__main__":
    sys.path.insert(0, sys.argv[1])
    client = importlib.import_module("incumbent")
    for export in client.__all__:
        print(*describe(export, getattr(client, export)), sep="\n")
