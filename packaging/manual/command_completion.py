"""Writes the bash and zsh completions of `systole`. They share one function, which knows what each command takes."""

import re
import sys

import completion
from help_text import Option, Page

# What each argument of a command or an action can be: words, and the lists of SHARED. "..." repeats the last argument.
# The actions of a command come from its help, so their place is empty here.
ARGUMENTS = {
    "explain": ("@resources", "@nodes"),
    "cluster address": ("@nodes",),
    "cluster remove": ("@nodes",),
    "cluster link": ("add remove",),
    "cluster start": ("@nodes", "..."),
    "cluster stop": ("@nodes", "..."),
    "cluster restart": ("@nodes", "..."),
    "cluster unblock": ("@nodes", "..."),
    "emergency start": ("@resources", "..."),
    "emergency stop": ("@resources", "..."),
    "fence add": ("@fence-agents",),
    "fence test": ("@nodes",),
    "fence remove": ("@resources", "..."),
    "fence node": ("@nodes",),
    "fence confirm": ("@nodes",),
    "service change": ("@resources",),
    "service show": ("@resources",),
    "service guard": ("@resources",),
    "service remove": ("@resources",),
    "set": ("@resources @nodes cluster defaults",),
    "unset": ("@resources @nodes cluster defaults",),
    "mirror": ("", "@resources", "@nodes", "@files"),
    "alert": ("", "mail snmp"),
    "sync": ("@files", "..."),
    "backup": ("@files",),
    "restore": ("@files",),
    "move": ("@resources", "@nodes"),
    "drain": ("@nodes", "..."),
    "resume": ("@nodes", "..."),
    "start": ("@resources", "..."),
    "stop": ("@resources", "..."),
    "restart": ("@resources",),
    "cleanup": ("@resources", "@nodes"),
    "maintenance": ("", "@resources @nodes", "..."),
    "plan": ("@files",),
    "apply": ("@files",),
    "fence-test": ("@nodes",),
    "drill": ("@resources", "..."),
    "claims": ("", "@resources", "@nodes"),
    "files keep": ("@files", "..."),
    "files history": ("@files",),
    "files restore": ("@files",),
    "agent test": ("@files",),
    "import": ("", "@files", "..."),
}
BY_ARGUMENT = ((r"FILE|DEST|DIR", "@files"), (r"NODE", "@nodes"), (r"RSC|RESOURCE|SERVICE|MEMBER", "@resources"))

SHARED = r"""
_systole_offer() {
    local word
    for word; do
        case $word in
        @nodes) cibadmin --query --scope nodes | sed -n 's/.* uname="\([^"]*\)".*/\1/p' ;;
        @resources) cibadmin --query --scope resources | sed -nE 's/.*<(primitive|group|clone|bundle).* id="([^"]*)".*/\2/p' ;;
        @fence-agents) stonith_admin --list-installed --quiet | sed -n 's/^fence_//p' ;;
        *) printf '%s\n' "$word" ;;
        esac
    done 2>/dev/null
}

# Prints what the word $1 can become; the other arguments are the words before it. "@files" stands for file names.
_systole_offers() {
    local current="$1" command="${2-}" word first='' count=0 value=''
    if [ $# -lt 2 ]; then
        _systole_offer %COMMANDS%
        return
    fi
    shift 2
    for word; do
        if [ -n "$value" ]; then
            value=''
            continue
        fi
        case $command/$word in
%VALUES%
        "$command"/-*) ;;
        *)
            first=${first:-$word}
            count=$((count + 1))
            ;;
        esac
    done
    if [ -n "$value" ]; then
        [ "$value" = none ] || eval "_systole_offer $value"
        return
    fi
    case $command/$first:$current in
%OPTIONS%
    *)
        case $command/$first/$count in
%ARGUMENTS%
        esac
        ;;
    esac
}
"""

BASH = r"""# bash completion of systole, made from its help
%SHARED%
_systole() {
    local cur prev words cword split offers
    _init_completion -s || return
    local -a before=("${words[@]:1:cword-1}")
    [[ $split == true ]] && before+=("$prev")
    offers=$(_systole_offers "$cur" "${before[@]}")
    if [[ $offers == @files ]]; then
        _filedir
    else
        mapfile -t COMPREPLY < <(compgen -W "$offers" -- "$cur")
        [[ ${COMPREPLY-} != *= ]] || compopt -o nospace 2>/dev/null
    fi
    return 0
} &&
    complete -F _systole systole
"""

ZSH = r"""#compdef systole
# zsh completion of systole, made from its help
%SHARED%
local -a before offers
before=("${(@)words[2,CURRENT-1]}")
compset -P 1 '--[a-z-]##=' && before+=("${IPREFIX%=}")
offers=(${(f)"$(_systole_offers "$PREFIX" "${before[@]}")"})
if [[ $offers == @files ]]; then
    _files
else
    compadd -S '' -- ${(M)offers:#*=}
    compadd -- ${offers:#*=}
fi
"""


def takes_value(option: Option) -> bool:
    """Whether the next word can be the option's value."""
    return option.argument is not None and "[=" not in option.spelling


def values_of(option: Option) -> str:
    """The words or the list for an option's value, or "none"."""
    words = completion.words_in(" ".join(option.text))
    kinds = [kind for pattern, kind in BY_ARGUMENT if re.fullmatch(pattern, option.argument)]
    return " ".join(words or kinds) or "none"


def argument_cases(pages: dict[str, Page]) -> list[str]:
    """The cases for COMMAND/FIRST ARGUMENT/NUMBER OF ARGUMENTS. Ends the program if ARGUMENTS has a word that the help lacks."""
    cases = [f"        {command}//0) _systole_offer {' '.join(page.actions)} ;;"
             for command, page in pages.items() if page.actions]
    for name, arguments in ARGUMENTS.items():
        command, _, action = name.partition(" ")
        for number, words in enumerate(arguments):
            if not words:
                continue
            unknown = [word for word in words.split() if word[0].isalpha() and word not in repr(pages[command])]
            if unknown:
                sys.exit(f"the help of systole {command} does not have {unknown}")
            count, offer = ("*", arguments[number - 1]) if words == "..." else (str(number + bool(action)), words)
            cases.append(f"        {command}/{action or '*'}/{count}) _systole_offer {offer} ;;")
    return cases


def option_case(pattern: str, page: Page) -> str:
    """The case that offers the options of a command or an action. `pattern` matches COMMAND/FIRST ARGUMENT."""
    names = [name + "=" * takes_value(option) for option in page.options() for name in option.names if name.startswith("--")]
    return f"    {pattern}:-*) _systole_offer {' '.join(dict.fromkeys(names))} ;;"


def shared_function(pages: dict[str, Page]) -> str:
    """The text of SHARED for these commands."""
    values: dict[str, list[str]] = {}
    options = []
    for command, page in pages.items():
        options += [option_case(f"{command}/{name}", action) for name, action in page.actions.items()]
        options.append(option_case(f"{command}/*", page))
        for option in page.options():
            if takes_value(option):
                values.setdefault(values_of(option), []).extend(f"{command}/{name}" for name in option.names)
    parts = {"COMMANDS": [" ".join(pages)], "OPTIONS": options, "ARGUMENTS": argument_cases(pages),
             "VALUES": [f"        {' | '.join(names)}) value='{value}' ;;" for value, names in values.items()]}
    return re.sub(r"%([A-Z]+)%", lambda found: "\n".join(parts[found.group(1)]), SHARED)


def write(pages: dict[str, Page]) -> tuple[str, str]:
    """The completions for bash and for zsh, from the help of each command."""
    shared = shared_function(pages)
    return BASH.replace("%SHARED%", shared), ZSH.replace("%SHARED%", shared)
