# bash completion for yoke: "yoke complete" says what may stand there. It is compared and never expanded.

_yoke() {
    local word=${COMP_WORDS[COMP_CWORD]#=} rows row
    COMPREPLY=()
    mapfile -t rows < <("${COMP_WORDS[0]}" complete -- "${COMP_WORDS[@]:1:COMP_CWORD}" 2>/dev/null)
    if [[ ${rows[0]-} == :files ]]; then
        compopt -o default # file names, as bash itself completes them
        return
    fi
    compopt -o nosort 2>/dev/null # bash before 4.4 sorts them
    for row in "${rows[@]%%$'\t'*}"; do
        [[ $word == [\"\']* ]] || row=${row// /\\ }
        [[ $row == "${word#[\"\']}"* ]] && COMPREPLY+=("$row")
    done
}

complete -F _yoke yoke
