#include "media/language.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

/* The ISO 639-1 and ISO 639-2/B codes, each with its ISO 639-2/T form. */
static const char aliases[] =
    " aa=aar ab=abk ae=ave af=afr ak=aka am=amh an=arg ar=ara as=asm av=ava ay=aym az=aze ba=bak"
    " be=bel bg=bul bh=bih bi=bis bm=bam bn=ben bo=bod br=bre bs=bos ca=cat ce=che ch=cha co=cos"
    " cr=cre cs=ces cu=chu cv=chv cy=cym da=dan de=deu dv=div dz=dzo ee=ewe el=ell en=eng eo=epo"
    " es=spa et=est eu=eus fa=fas ff=ful fi=fin fj=fij fo=fao fr=fra fy=fry ga=gle gd=gla gl=glg"
    " gn=grn gu=guj gv=glv ha=hau he=heb hi=hin ho=hmo hr=hrv ht=hat hu=hun hy=hye hz=her ia=ina"
    " id=ind ie=ile ig=ibo ii=iii ik=ipk io=ido is=isl it=ita iu=iku ja=jpn jv=jav ka=kat kg=kon"
    " ki=kik kj=kua kk=kaz kl=kal km=khm kn=kan ko=kor kr=kau ks=kas ku=kur kv=kom kw=cor ky=kir"
    " la=lat lb=ltz lg=lug li=lim ln=lin lo=lao lt=lit lu=lub lv=lav mg=mlg mh=mah mi=mri mk=mkd"
    " ml=mal mn=mon mr=mar ms=msa mt=mlt my=mya na=nau nb=nob nd=nde ne=nep ng=ndo nl=nld nn=nno"
    " no=nor nr=nbl nv=nav ny=nya oc=oci oj=oji om=orm or=ori os=oss pa=pan pi=pli pl=pol ps=pus"
    " pt=por qu=que rm=roh rn=run ro=ron ru=rus rw=kin sa=san sc=srd sd=snd se=sme sg=sag si=sin"
    " sk=slk sl=slv sm=smo sn=sna so=som sq=sqi sr=srp ss=ssw st=sot su=sun sv=swe sw=swa ta=tam"
    " te=tel tg=tgk th=tha ti=tir tk=tuk tl=tgl tn=tsn to=ton tr=tur ts=tso tt=tat tw=twi ty=tah"
    " ug=uig uk=ukr ur=urd uz=uzb ve=ven vi=vie vo=vol wa=wln wo=wol xh=xho yi=yid yo=yor za=zha"
    " zh=zho zu=zul alb=sqi arm=hye baq=eus bur=mya chi=zho cze=ces dut=nld fre=fra geo=kat"
    " ger=deu gre=ell ice=isl mac=mkd mao=mri may=msa per=fas rum=ron slo=slk tib=bod wel=cym";

static bool parse(char out[YK_LANGUAGE_MAX], const char *code, size_t size)
{
    char lower[YK_LANGUAGE_MAX] = "", key[sizeof " ger="];
    const char *alias;

    if (size != 2 && size != 3) {
        return false;
    }
    for (size_t i = 0; i < size; i++) {
        lower[i] = (char)tolower((unsigned char)code[i]);
        if (lower[i] < 'a' || lower[i] > 'z') {
            return false;
        }
    }
    snprintf(key, sizeof key, " %s=", lower);
    alias = strstr(aliases, key);
    snprintf(out, YK_LANGUAGE_MAX, "%.3s", alias != NULL ? alias + strlen(key) : lower);
    return strlen(out) == 3;
}

bool yk_language_parse(char out[YK_LANGUAGE_MAX], const char *code)
{
    return parse(out, code, strlen(code));
}

/* Moves a subtag of `size` characters from `text` to `out`, if one is next. */
static bool next_subtag(char *out, const char **text, int (*is_valid)(int), size_t size,
                        size_t capitals)
{
    char subtag[sizeof "-Hant"] = "-";

    if (**text == '\0' || strcspn(*text + 1, "-_") != size) {
        return false;
    }
    for (size_t i = 1; i <= size; i++) {
        unsigned char letter = (unsigned char)(*text)[i];

        if (!is_valid(letter)) {
            return false;
        }
        subtag[i] = (char)(i <= capitals ? toupper(letter) : tolower(letter));
    }
    memcpy(out + strlen(out), subtag, size + 2);
    *text += size + 1;
    return true;
}

bool yk_language_parse_tag(char out[YK_LANGUAGE_TAG_MAX], const char *text)
{
    const char *rest = text + strcspn(text, "-_");
    char key[1 + YK_LANGUAGE_MAX] = "=";

    if (!parse(key + 1, text, (size_t)(rest - text))) {
        return false;
    }

    const char *alias = strstr(aliases, key); /* those with two letters come first */

    snprintf(out, YK_LANGUAGE_TAG_MAX, alias != NULL ? "%.2s" : "%.3s",
             alias != NULL ? alias - 2 : key + 1);
    next_subtag(out, &rest, isalpha, 4, 1);
    if (!next_subtag(out, &rest, isalpha, 2, 2)) {
        next_subtag(out, &rest, isdigit, 3, 0);
    }
    return *rest == '\0';
}

bool yk_language_matches(const char *wanted, const char *tag)
{
    char a[YK_LANGUAGE_MAX], b[YK_LANGUAGE_MAX];

    return tag != NULL && yk_language_parse(a, wanted) && parse(b, tag, strcspn(tag, "-_,")) &&
           strcmp(a, b) == 0;
}

bool yk_language_is_description(const char *tag)
{
    return yk_language_matches("qad", tag) || yk_language_matches("nar", tag);
}
