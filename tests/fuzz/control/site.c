#include "fuzz/control/site.h"

#include "fuzz/fuzz.h"
#include "service/log.h"

#define NUMBERING (15 * YK_SECOND) /* until control has numbered the remaining devices */
#define STARTUP (300 * YK_MS)      /* until the database is loaded and all nodes are heard */

static json_t *make_database(void)
{
    static const char *const calls[] = {
        "PUT /rooms/Bar {'screens':['tv-*']}",
        "PUT /salvos/Evening {'lines':[{'screen':'tv-1','source':'news'}]}",
        "PUT /accounts/anna {'role':'operator','rooms':['Bar']}",
        "PUT /accounts/sam {'role':'staff'}",
        "PUT /accounts/vic {'role':'viewer'}",
        "PUT /accounts/ada {'role':'admin'}",
        "PUT /screens/tv-1 {'number':1}",
        "PUT /screens/tv-2 {'number':2}",
        "PUT /screens/patio {'number':3}",
        "PUT /sources/sat {'number':1}",
        "PUT /sources/news {'number':2}",
    };

    bar_open(1);
    for (size_t i = 0; i < sizeof calls / sizeof *calls; i++) {
        FUZZ_CHECK(yk_integer_of(bar_wait(bar_call("root %s", calls[i])), "status") == 200,
                   "the site can be set up");
    }
    bar_pass(NUMBERING);
    return json_deep_copy(bar.disk);
}

void fuzz_site_open(void)
{
    static json_t *database;

    if (database == NULL) {
        yk_log_init(YK_LOG_ERROR);
        database = make_database();
    }
    bar_open(1);
    json_decref(bar.disk);
    bar.disk = json_deep_copy(database);
    for (size_t i = BAR_SCREENS; i < BAR_NODES; i++) {
        bar.nodes[i].is_deaf = true; /* receiving is most of a run's time */
    }
    bar_add_tuner("sat");
    bar_node("sat")->is_deaf = false;
    bar_pass(STARTUP);
}

json_t *fuzz_site_records(void)
{
    json_t *records = json_deep_copy(json_object_get(bar.disk, "records"));

    json_object_del(records, "sessions");
    json_object_del(records, "devices");
    json_object_del(records, "undo");
    return records;
}
