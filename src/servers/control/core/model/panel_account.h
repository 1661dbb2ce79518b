/* panel_account.h - the account that panels act as. Its member `addresses` admits them to each
 * protocol that the configuration leaves out. */
#pragma once

#define YK_PANELS_ACCOUNT "panels"
#define YK_ALLOW_MAX 256 /* addresses or ranges in one list */
