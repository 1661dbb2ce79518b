#include "screen/restart.h"

static void send_facts(int control, const struct yk_screen_facts *facts)
{
    uint8_t message[YK_SCREEN_MESSAGE_MAX];

    (void)yk_screen_send(control, (struct yk_slice){message, yk_screen_facts_write(facts, message)},
                         -1);
}

int yk_restart_complain(int control, const struct yk_refusal *why)
{
    struct yk_screen_facts facts = {0};

    yk_screen_fact_set(facts.trouble, sizeof facts.trouble, why->text);
    send_facts(control, &facts);
    return (int)why->exit;
}

bool yk_restart_is_needed(struct yk_hotplug *hotplug, const struct yk_picture *picture,
                          struct yk_refusal *why)
{
    if (yk_hotplug_turn(hotplug)) {
        yk_refuse(why, YK_EXIT_NOT_YET, "player: the displays have changed; restarting");
        return true;
    }
    if (picture->sound.is_shut_out && picture->sound.failure != YK_PLAYBACK_UNKNOWN) {
        yk_refuse(why, YK_EXIT_NOT_YET, "player: the first sound card has appeared; restarting");
        return true;
    }
    return false;
}

int yk_restart_after_hang(int control, const struct yk_picture *picture)
{
    struct yk_screen_facts facts = {.trouble = YK_PLAYER_HUNG_TEXT};

    if (yk_picture_suspects_decoder(picture)) {
        yk_screen_fact_set(facts.decoding, sizeof facts.decoding,
                           yk_playback_name(YK_PLAYBACK_HUNG));
    }
    send_facts(control, &facts);
    return YK_EXIT_NOT_YET;
}
